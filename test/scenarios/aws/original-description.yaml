name: An adopted parameter gets back a description that its line gained, although its value is the original
secrets: { ROLE: canary-role-credential, CLIENT: cognito-client-secret }
policy:
  version: 1
  environments:
    preview:
      aws:
        plan_role: "arn:aws:iam::111122223333:role/lockkeeper-stack-read"
        apply_role: "arn:aws:iam::111122223333:role/lockkeeper-stack-write"
world:
  - aws.parameter: { name: /mode, set: { Value: by-hand, Description: theirs } }
plan: &plan
  version: 1
  providers: { aws: { account: "111122223333", region: eu-west-1 } }
  changes: [&mode { id: mode, adapter: aws, op: ssm_parameter, name: /mode, value: ours }]
steps:
  - open: feat
  - comment: /lockkeeper adopt mode
  - push: true
    plan: { <<: *plan, changes: [{ <<: *mode, value: by-hand, description: ours }] }
    expect: { status: complete }
  - close: true
    expect: { kept: [~original value restored], writes: [POST /PutParameter] }
  - open: check
    plan: { <<: *plan, changes: [{ <<: *mode, value: by-hand, description: theirs }] }
    expect: { status: complete, writes: 0 }
