name: A deleted resource is not recreated if fully ignored, but a path rule does not cover deletion
policy:
  version: 1
  environments:
    preview:
      drift:
        ignore:
          - { line: env, resource: "env:preview:feat:MODE", reason: the vendor takes it away }
          - { line: env, resource: "env:preview:feat:OTHER", path: values.OTHER, reason: the vendor writes it }
plan: [{ id: env, adapter: vercel, op: env, branch: feat, values: { MODE: one, OTHER: two } }]
steps:
  - open: feat
    expect: { status: complete }
  - edit: [{ vercel.set: { key: OTHER, branch: feat, value: by hand } }, { vercel.delete: { key: MODE, branch: feat } }]
  - push: true
    expect:
      status: complete
      lines: { env: { status: unchanged, notes: { ignored: "~the vendor writes it" } } }
      vercel: { OTHER@preview/feat: by hand }
      writes: 0
  - edit: [{ vercel.delete: { key: OTHER, branch: feat } }]
  - push: true
    expect: { status: complete, lines: { env: applied }, vercel: { OTHER@preview/feat: two } }
