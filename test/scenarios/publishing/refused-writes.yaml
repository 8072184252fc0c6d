name: The sweep writes the check and the comment that GitHub refused
rules: [I11]
plan:
  - { id: db, adapter: neon, op: branch }
steps:
  - open: feat
    chaos:
      [{ provider: github, on: ["PATCH /**", "POST /**/comments"], times: 1000, fail: { status: 403, retryAfter: 60 } }]
    except: { replay: GitHub accepts writes again for the redelivery }
    expect: { status: complete, comment: ["!Lockkeeper"] }
  - schedule: 15
    expect: { writes: 0, comment: ["Applied: 1 created"], check: { conclusion: success } }
