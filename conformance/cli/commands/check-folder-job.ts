/** The work of the threads of `lockstep check FOLDER`. */
import type { JobContext } from '../../support/index-node.ts';
import { checkFolderJob, type FolderJob, type Row } from '../../workflows/index.ts';
import { answerDocument } from '../print/check.ts';
import { checkReport } from '../print/check-findings.ts';

export function work(job: FolderJob, context: JobContext<number>): Promise<Row> {
  return checkFolderJob(job, context, (answer, { subject, command }) => {
    const report = checkReport(answer, subject, {
      bounded: false,
      coverageRequired: false,
      command,
    });
    return { report, document: answerDocument(answer, report.verdict, undefined, command) };
  });
}
