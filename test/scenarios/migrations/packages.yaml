name: New packages count as pending migrations for Django, and staging’s runs of them are shown
policy:
  version: 1
  events: { pull_request: [], push: [staging] }
  environments:
    staging: { commands: {} }
    production:
      commands: {}
      after: { environment: staging }
      approvers:
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
        - { github: alex, aws: "arn:aws:iam::111122223333:user/alex" }
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
      rules: [{ name: losses, match: { schema: loss }, then: review }]
plan:
  - { id: db, adapter: neon, op: branch, name: "${ctx.env}" }
  - id: migrate
    environments: [staging, production]
    adapter: command
    op: run
    setup: pip install -r requirements.txt
    run: python manage.py migrate
    env: { DATABASE_URL: { from: db.direct_connection_string } }
    migrations: "*/migrations"
steps:
  - migrates: [{ adds: [users.name] }, { adds: [users.name] }]
  - main: true
    files:
      requirements.txt: logins==1
      blog/migrations/__init__.py: ""
      blog/migrations/0001_a.py: "from django.db import migrations\nclass Migration(migrations.Migration):\n    pass\n"
  - command: apply --env production --branch main
  - { command: approve $digest, as: alex, expect: { status: complete } }
  - migrates: [{ drops: [logins.trusted] }, {}]
  - { main: true, files: { requirements.txt: logins==2 } }
  - { main: true, files: { requirements.txt: logins==3 } }
  - command: apply --env production --branch main
    expect:
      status: awaiting
      says: ['"losses"', "drops `logins.trusted`", "!no migration in"]
      lines: { migrate: { report: { forecast: { unrehearsed: null } } } }
  - { command: approve $digest, as: alex, expect: { status: complete } }
  - migrates: [{ unread: the server refused the connection }]
  - { main: true, files: { requirements.txt: logins==4 } }
  - command: apply --env production --branch main
    expect:
      status: awaiting
      says: ['"losses"', "!logins.trusted"]
      lines: { migrate: { report: { forecast: { evidence: [], unrehearsed: { why: ~installed packages } } } } }
