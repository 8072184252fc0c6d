name: Without when_changed, or with a pattern that matches nothing, each new commit runs the command once
policy:
  version: 1
  environments:
    preview: { commands: {} }
    production:
      {
        commands: {},
        approvers:
          [
            { github: robin, aws: "arn:aws:iam::111122223333:user/robin" },
            { github: kim, aws: "arn:aws:iam::111122223333:user/kim" },
          ],
      }
plan:
  - { id: smoke, adapter: command, op: run, run: ./smoke }
  - { id: typo, adapter: command, op: run, run: ./typo, when_changed: [migratoins], depends_on: [smoke] }
  - { id: once, adapter: command, op: run, run: ./once, when_changed: [], depends_on: [typo] }
steps:
  - open: feat
    expect: { ran: [./smoke, ./typo, ./once], warnings: [{ code: TOOL_WARNING, says: "`migratoins` matches no file" }] }
  - comment: /lockkeeper retry
    expect: { status: complete, ran: [] }
  - push: true
    expect: { status: complete, ran: [./smoke, ./typo] }
