name: GitHub is unavailable when a rechecked plan needs a new approval
policy:
  version: 1
  environments:
    production:
      {
        recheck: true,
        approvers:
          [
            { github: kim, aws: "arn:aws:iam::111122223333:user/kim" },
            { github: robin, aws: "arn:aws:iam::111122223333:user/robin" },
            { github: alex, aws: "arn:aws:iam::111122223333:user/alex" },
          ],
      }
plan:
  - { id: env, adapter: vercel, op: env, target: production, values: { APP_MODE: one } }
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://one.acme.example/, depends_on: [env] }
steps:
  - main: true
  - command: approve $digest
    as: robin
    expect: { status: complete }
  - main: true
    plan:
      - { id: env, adapter: vercel, op: env, target: production, values: { APP_MODE: two } }
      - { id: cb, adapter: clerk, op: redirect_allow, url: https://one.acme.example/, depends_on: [env] }
    expect: { status: awaiting }
  - edit: [{ clerk.delete: { url: https://one.acme.example/ } }]
  - command: approve $digest
    as: robin
    unheard: true
  - schedule: 15
    chaos: [{ provider: github, on: ["GET /**", "POST /**", "PATCH /**"], times: 1000, fail: { status: 502 } }]
    except: { replay: GitHub is unavailable for the redelivery }
  - schedule: 15
    chaos: [{ provider: github, on: ["GET /**", "POST /**", "PATCH /**"], times: 1000, fail: { status: 502 } }]
    except: { replay: GitHub is unavailable for the redelivery }
    expect: { writes: 0 }
  - schedule: 15
    expect: { status: awaiting, questions: 2, writes: 0 }
