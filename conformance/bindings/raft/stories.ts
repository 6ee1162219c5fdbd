/** The models that show the consequence of a seeded fault of Raft. */
import type { BugScenario } from '../../mutation/index.ts';
import { bugStories } from '../common/stories.ts';

export const bugStory: (name: string) => BugScenario = bugStories('raft', 'Raft');

/** A model of the correct specification. */
export function modelStory(name: string): BugScenario {
  return { spec: 'spec/raft/MCRaft.tla', config: `spec/raft/models/MCRaft_${name}.cfg` };
}

/** A model of the correct specification that uses bounds from MCRaftBug.tla. */
export function boundStory(name: string): BugScenario {
  return { spec: 'spec/raft/MCRaftBug.tla', config: `spec/raft/models/MCRaft_${name}.cfg` };
}
