name: Lockstep
description: Checks TLA+ specifications, compares code and logs with them, and reviews pull requests.
inputs:
  run:
    description: The Lockstep command to run, which is check, conform, validate or review.
    default: review
  arguments:
    description: The command's arguments, on one or more lines. Put quotes around an argument that contains spaces. No shell reads them.
    default: ""
  working-directory:
    description: The folder in which the command runs.
    default: .
  cache:
    description: For check and conform, a folder in which results are stored and reused. The other commands always run in full.
    default: ""
  base:
    description: For review, the revision to compare with. The default is the pull request's base branch, or else the previous commit.
    default: ""
  comment:
    description: For review, whether to comment on the pull request. This needs the permission pull-requests write.
    default: "true"
  token:
    description: The token for the comment.
    default: ${{ github.token }}
  command:
    description: How to start Lockstep, such as yarn lockstep. The default is the project's dependency, or else the action's own copy.
    default: ""
outputs:
  report:
    description: The folder with the HTML report.
  sarif:
    description: The SARIF file for code scanning.
runs:
  using: node24
  main: scripts/action/main.mjs
