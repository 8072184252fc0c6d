name: A recipe's resource is kept, and reported as kept, if the line asks for that after creating it
rules: [I3]
policy:
  version: 1
  environments:
    preview: { http_hosts: [api.turso.tech] }
secrets: { TURSO_API_TOKEN: canary-turso-5d1e9c07ab }
plan:
  - &db { id: db, recipe: turso.database_branch, organization: shop, name: copy, parent: shop }
steps:
  - open: feat
    expect: { status: complete, writes: 1 }
  - push: true
    plan: [{ <<: *db, destroy: keep }]
    expect: { status: complete, writes: 0 }
  - close: true
    expect: { status: complete, writes: 0, managed: 0, kept: ["~(destroy: keep)"] }
    except: { untouched: the database leaves the ledger and stays }
