name: AWS secrets and parameters are readable if listed or under the environment's prefix
policy:
  version: 1
  environments:
    preview: { secrets: ["aws-sm://shop/*", "ssm:///lockkeeper/preview/*"] }
    production: { approvers: [{ github: kim, aws: "arn:aws:iam::111122223333:user/kim" }] }
secrets:
  "aws-sm://shop/db": '{"user":"shop","password":"pw_of_the_shop_database"}'
  "ssm:///lockkeeper/preview/FLAG": a-parameter-of-the-preview
plan:
  - id: env
    adapter: vercel
    op: env
    branch: feat
    values: { A: { secret: "aws-sm://shop/db#password" }, B: { secret: "ssm:///lockkeeper/preview/FLAG" } }
steps:
  - open: feat
    expect:
      status: complete
      vercel: { A@preview/feat: pw_of_the_shop_database, B@preview/feat: a-parameter-of-the-preview }
