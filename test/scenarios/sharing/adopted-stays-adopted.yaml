name: An adopted resource stays adopted when it changes owner, and the last user restores its value
rules: [I13, I5]
world: [{ vercel.add: { key: MODE, branch: shared, value: canary-theirs-8841 } }]
plan: [{ id: vars, adapter: vercel, op: env, branch: shared, values: { MODE: ours } }]
steps:
  - open: one
  - command: adopt vars
    except: { untouched: the variable is adopted }
    expect: { status: complete }
  - open: two
    except: { untouched: the variable is adopted }
  - close: true
    on: one
    except: { untouched: the variable is adopted }
    expect: { status: complete, writes: 0, vercel: { MODE@preview/shared: ours } }
  - close: true
    on: two
    expect:
      { status: complete, vercel: { MODE@preview/shared: canary-theirs-8841 }, kept: ["~original value restored"] }
