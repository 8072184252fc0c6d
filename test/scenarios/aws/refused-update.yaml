name: An update that the provider refuses is not reported as written, but one without an answer is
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
    chaos: &refused [{ provider: aws, on: POST /PutParameter, fail: { status: 400, code: ValidationException } }]
    expect: { status: failed, notUndone: [] }
  - push: true
    chaos: [{ provider: aws, on: POST /PutParameter, drop: true, times: 9 }]
    expect: { status: failed, notUndone: [~may have been written] }
  - push: true
    chaos: *refused
    expect: { status: failed, notUndone: [] }
  - push: true
    expect: { status: complete, writes: [POST /PutParameter] }
  - push: true
    chaos: [{ provider: aws, on: POST /PutParameter, fail: { status: 500 }, times: 9 }]
    expect: { status: failed }
  - edit: [{ aws.parameter: { name: /shop/pr-1, set: { Value: half } } }]
  - push: true
    expect: { status: failed, writes: 0, lines: { key: { says: a part of that update } } }
