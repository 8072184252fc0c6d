name: An intent is found and removed by destroy even when its key came from another line's output
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
  - { id: cb, adapter: clerk, op: redirect_allow, url: { from: db.branch_id } }
steps:
  - open: feat
    chaos:
      - { provider: clerk, on: POST /redirect_urls, drop: true }
      - { provider: clerk, on: "GET /redirect_urls", skip: 2, times: 999, fail: { status: 500 } }
    except: { leftovers: the open intent is under test, replay: finalizing would repeat the lookup }
    expect: { status: failed, codes: [INTENT_UNRESOLVED] }
  - close: true
    except: { untouched: the redirect is covered by our intent }
    expect: { kind: destroy, status: complete, clerk: [], neon: [] }
