name: An earlier value stays hidden if it was a secret, came from a sensitive output or was written by someone else
rules: [I1]
secrets: { OLD: canary-former-secret }
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
  - id: env
    adapter: vercel
    op: env
    values: { A: { secret: env://OLD }, B: { from: db.connection_string }, C: ours, D: matched-by-hand }
steps:
  - edit: [{ vercel.add: { key: D, target: preview, branch: feat, value: matched-by-hand } }]
  - open: feat
    except: { untouched: the line adopts a variable that was added by hand }
  - edit: [{ vercel.set: { key: C, target: preview, branch: feat, value: typed-by-hand } }]
  - push: true
    plan:
      - { id: db, adapter: neon, op: branch, name: feat }
      - { id: env, adapter: vercel, op: env, values: { A: a, B: b, C: c, D: d } }
    expect: &hidden
      lines: { env: { changes: ['"before":{"state":"sensitive"}', '!"before":{"state":"literal"'] } }
  - command: apply --reconcile
    except: { untouched: the line has adopted a variable that was added by hand }
    expect: *hidden
