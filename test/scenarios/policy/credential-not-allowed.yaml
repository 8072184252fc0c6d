name: A provider's credential that policy does not list is refused before anything is resolved
policy: { version: 1, environments: { preview: { credentials: [VERCEL_*] } } }
plan: [{ id: db, adapter: neon, op: branch, name: feat }]
steps:
  - open: feat
    expect:
      status: failed
      problem: { code: POLICY_DENIED, says: [NEON_API_KEY, VERCEL_, environments.preview.credentials] }
      requests: 0
