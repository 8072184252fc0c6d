name: A rule on losses matches the removal of `migrations`, and neither other commands nor a rollback
policy: &policy
  version: 1
  environments:
    production: &production
      commands: {}
      approvers:
        - { github: alex, aws: "arn:aws:iam::111122223333:user/alex" }
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
plan:
  - &migrate { id: migrate, adapter: command, op: run, run: ./migrate, migrations: sql }
  - &build { id: build, adapter: command, op: run, run: ./build }
steps:
  - { main: true, files: { sql/1_a.sql: a } }
  - { command: approve $digest, as: alex }
  - { main: true, files: { sql/2_b.sql: b } }
  - { command: approve $digest, as: alex }
  - policy:
      <<: *policy
      environments: { production: { <<: *production, rules: [{ name: keep, match: { schema: loss }, then: deny }] } }
  - { command: rollback --env production --to $commit1 --include migrate, expect: { status: awaiting } }
  - { command: approve $digest, as: alex, expect: { status: complete, ran: [./migrate] } }
  - main: true
    files: { sql/3_c.sql: c }
    plan: [{ id: migrate, adapter: command, op: run, run: ./migrate }, *build]
    expect:
      problem: { code: RULE_DENIED, says: ["denies line migrate: its migrations were not rehearsed", "!line build"] }
