name: A refused change of an SSM parameter's type is explained, and a create waits for a deleted parameter's name
settings: { aws: { strictParameters: true } }
policy:
  version: 1
  environments:
    preview:
      aws: &roles
        plan_role: "arn:aws:iam::111122223333:role/lockkeeper-stack-read"
        apply_role: "arn:aws:iam::111122223333:role/lockkeeper-stack-write"
    production: { aws: *roles, approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }] }
plan:
  version: 1
  providers: { aws: { account: "111122223333", region: eu-west-1 } }
  changes: [{ id: key, adapter: aws, op: ssm_parameter, name: "/shop/${ctx.slug}", value: "${ctx.git.sha}" }]
steps:
  - open: feat
  - push: true
    plan:
      version: 1
      providers: { aws: { account: "111122223333", region: eu-west-1 } }
      changes: [{ id: key, adapter: aws, op: ssm_parameter, name: "/shop/${ctx.slug}", value: a, type: SecureString }]
    expect:
      status: failed
      notUndone: []
      lines: { key: { code: PROVIDER_INVALID, says: from String to SecureString } }
      comment: [recreate the line]
  - command: recreate key --pr 1
    as: robin
    expect: { status: complete, lines: { key: applied }, managed: 1 }
  - push: true
    expect: { lines: { key: unchanged } }
  - close: true
    expect: { status: complete, writes: [POST /DeleteParameter], managed: 0 }
