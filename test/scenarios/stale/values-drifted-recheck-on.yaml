name: A changed value under the same action is caught by its line before the write (recheck on)
rules: [I7, I12]
policy:
  version: 1
  environments:
    production:
      recheck: true
      approvers:
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
world: [{ vercel.add: { key: APP_MODE, target: production, value: by hand } }]
plan:
  - { id: env, adapter: vercel, op: env, target: production, values: { APP_MODE: ours } }
steps:
  - main: true
    expect: { status: awaiting, lines: { env: adopt } }
  - edit: [{ vercel.set: { key: APP_MODE, target: production, value: by hand again } }]
  - command: approve $digest
    as: robin
    expect:
      exit: 2
      status: awaiting
      writes: 0
      questions: 2
      vercel: { APP_MODE@production: by hand again }
      stale:
        - '{"step":"env","cause":"drift","approved":"#1","replanned":"#2","differs":false,"moved":[{"address":"[\"vercel\",[[\"project\",\"prj_Qm4tT8cVb2XyLw6RkZs1HdNf3PaE\"],[\"team\",\"team_7GhJk2LmNp4QrSt6UvWx8YzA\"]],\"env:production:*:APP_MODE\"]","paths":["values.APP_MODE"]}]}'
  - command: approve $digest
    as: robin
    expect: { status: complete, questions: 2, writes: ["PATCH /**/env/*", POST /v13/deployments] }
