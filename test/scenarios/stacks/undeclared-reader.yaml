name: A change to a root warns of another that reads its state without depends_on
policy:
  version: 1
  environments:
    preview: { stacks: {} }
    production: { stacks: {}, approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }] }
plan:
  - &net { id: net, adapter: terraform, op: root, path: infra/net, variables: { a: "1" } }
  - &app { id: app, adapter: terraform, op: root, path: infra/app, variables: { b: "1" } }
steps:
  - open: feat
    files:
      infra/net/main.tf: |
        terraform {
          backend "s3" {
            bucket = "state"
            key    = "net"
          }
        }
      infra/app/main.tf: |
        data "terraform_remote_state" "net" {
          backend = "s3"
          config  = { bucket = "state", key = "net" }
        }
    expect:
      status: complete
      warnings: [{ code: DEPENDENCY_UNDECLARED, says: [Line app reads the state of line net] }]
  - push: true
    plan:
      - { <<: *net, variables: { a: "2" } }
      - { <<: *app, depends_on: [net] }
    expect: { status: complete, lines: { net: applied }, warnings: [] }
