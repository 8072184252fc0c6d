name: A destroy finds an interrupted create whose key came from another line's output
rules: [I8]
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { APP_MODE: preview } }
  - { id: cb, adapter: clerk, op: redirect_allow, url: "${lines.env.preview_url}/callback" }
steps:
  - open: feat
    expect: { status: partial }
  - deployment: READY
    chaos:
      - { provider: clerk, on: POST /redirect_urls, drop: true }
      - { provider: clerk, on: "GET /redirect_urls", skip: 2, times: 999, fail: { status: 500 } }
    except:
      leftovers: the open intent is under test
      replay: finalizing would repeat the lookup
      untouched: our intent covers the resource
    expect: { status: failed, ledger: { cb: ["~intent"] } }
  - close: true
    except: { untouched: our intent covered the resource }
    expect: { kind: destroy, status: complete, clerk: [] }
