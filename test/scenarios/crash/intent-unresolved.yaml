name: An interrupted create that cannot be looked up stays an intent and is reported
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - open: feat
    chaos:
      - { provider: neon, on: POST /projects/*/branches, drop: true }
      - { provider: neon, on: "GET /projects/*/branches", skip: 2, times: 999, fail: { status: 500 } }
    except: { leftovers: the open intent is under test, replay: finalizing would repeat the lookup }
    expect: { status: failed, codes: [INTENT_UNRESOLVED], ledger: { db: ["intent branch:feat"] }, neon: [feat] }
  - close: true
    except: { untouched: the branch is covered by our intent }
    expect: { kind: destroy, status: complete, neon: [] }
