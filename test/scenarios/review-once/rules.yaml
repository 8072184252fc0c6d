name: A review rule’s approvers approve on the pull request, and a denied preview cannot be approved
rules: [I7, P7]
policy:
  version: 1
  events: { pull_request: [] }
  environments:
    production:
      approve_on_pull_request: true
      approvers:
        - { github: kim }
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
        - { github: alex, aws: "arn:aws:iam::111122223333:user/alex" }
      read_credentials: { NEON_API_KEY: READ_KEY, VERCEL_TOKEN: READ_KEY }
      rules:
        - { name: data, match: { line: db }, then: review, approvers: [{ github: sam }] }
        - { name: no scratch, match: { line: scratch }, then: deny }
secrets: { READ_KEY: canary-read-only-key-0001 }
world: [{ github.role: { login: sam, role: read } }]
plan:
  - { id: db, adapter: neon, op: branch, name: live }
steps:
  - open: feat
    plan:
      - { id: db, adapter: neon, op: branch, name: db }
      - { id: scratch, adapter: neon, op: branch, name: scratch }
    expect: { check: { says: [cannot be approved, no scratch, "!the release asks"] } }
  - minutes: 1
  - push: true
    plan:
      - { id: db, adapter: neon, op: branch, name: db }
    expect: { check: { says: 1 from sam }, comment: [1 from sam, "!will be denied"] }
  - comment: /lockkeeper approve $digest
    as: robin
    expect: { check: { says: [1 of 2, 1 from sam] } }
  - comment: /lockkeeper approve $digest
    as: sam
    expect: { check: { says: "Approved by robin, sam" } }
  - merge: squash
    expect: { status: complete, neon: [db] }
