name: A run still gets its receipt if the provider stays busy through rollback and settling
rules: [I6]
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - open: feat
    chaos:
      - { provider: neon, drop: true }
      - { provider: neon, on: GET /**, skip: 2, times: 10000, fail: { status: 429 } }
    except: { leftovers: the intent stays until Neon answers }
    expect: { status: failed, lines: { db: rollback_failed }, log: "!dead" }
  - push: true
    expect: { status: complete, neon: [feat], writes: [POST /**/reset_password] }
