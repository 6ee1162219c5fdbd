name: Lockstep review
description: Says under a pull request what it does to the protocol. The project has lockstep-consensus among its dependencies, and they are installed.
inputs:
  base:
    description: What the change is compared with; by default the branch that the pull request is for
    default: ""
  arguments:
    description: More arguments of lockstep review, such as --binding src/binding.ts
    default: ""
  command:
    description: How lockstep is called
    # Without --no, npx would download an unrelated package of this name if Lockstep were not installed.
    default: npx --no -- lockstep
  working-directory:
    description: The folder of the project
    default: .
  comment:
    description: Whether a comment under the pull request has the answer. It needs the permission pull-requests write
    default: "true"
outputs:
  report:
    description: A folder with a page of the answer
    value: ${{ runner.temp }}/lockstep-review
  sarif:
    description: The same for code scanning
    value: ${{ runner.temp }}/lockstep-review.sarif
runs:
  using: composite
  steps:
    - shell: bash
      working-directory: ${{ inputs.working-directory }}
      env:
        BASE: ${{ inputs.base || (github.base_ref && format('origin/{0}', github.base_ref)) || 'HEAD~1' }}
        ARGUMENTS: ${{ inputs.arguments }}
        COMMAND: ${{ inputs.command }}
      # Words that a user gives become arguments, and nothing else: no shell reads them.
      run: |
        read -r -a command <<< "$COMMAND"
        read -r -a more <<< "$ARGUMENTS"
        "${command[@]}" review "$BASE" "${more[@]}" --markdown "$RUNNER_TEMP/lockstep-review.md" \
          --reporter "sarif=$RUNNER_TEMP/lockstep-review.sarif" --report "$RUNNER_TEMP/lockstep-review"
        cat "$RUNNER_TEMP/lockstep-review.md" >> "$GITHUB_STEP_SUMMARY"
    # A pull request from a fork may not write; the summary of the job says the same.
    - if: ${{ inputs.comment == 'true' && github.event_name == 'pull_request' }}
      continue-on-error: true
      uses: actions/github-script@v8
      with:
        script: |
          const body = require('fs').readFileSync(`${process.env.RUNNER_TEMP}/lockstep-review.md`, 'utf8');
          const mark = body.split('\n', 1)[0];
          const of = { ...context.repo, issue_number: context.issue.number };
          const comments = await github.paginate(github.rest.issues.listComments, of);
          const known = comments.find((comment) => comment.body?.startsWith(mark));
          if (known === undefined) await github.rest.issues.createComment({ ...of, body });
          else await github.rest.issues.updateComment({ ...context.repo, comment_id: known.id, body });
