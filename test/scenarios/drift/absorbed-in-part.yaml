name: Absorb takes the values it can and reports those that are unsupported or would discard a plan change
policy:
  version: 1
  environments:
    preview: { drift: { show: ["vercel.env#values.MODE", "vercel.env#values.COLOUR"] } }
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { MODE: one, COLOUR: red, HIDDEN: plain, SAME: same } }
steps:
  - open: feat
    expect: { status: complete }
  - edit:
      - vercel.set: { key: MODE, branch: feat, value: by-hand }
      - vercel.set: { key: COLOUR, branch: feat, value: blue }
      - vercel.set: { key: HIDDEN, branch: feat, value: not-for-the-page }
  - push: true
    plan:
      - id: env
        adapter: vercel
        op: env
        branch: feat
        values: { MODE: one, COLOUR: green, HIDDEN: plain, SAME: same }
    expect:
      status: failed
      lines:
        env:
          code: DRIFT_CHANGED
          says:
            - "3 resources were changed outside"
            - "`values.MODE`"
            - "`values.COLOUR`"
            - "`values.HIDDEN`"
            - "and the plan file has changed it too (it differs from the plan in"
            - "`lockkeeper drift reconcile env"
            - "`lockkeeper drift absorb env"
            - "`lockkeeper drift accept env"
            - "!SAME"
      writes: 0
  - command: absorb env --pr 1
    expect:
      exit: 0
      says:
        - '"one" → "by-hand"'
        - 'the plan file changes values.COLOUR of Vercel variable COLOUR (preview, branch feat) to "green"'
        - "`lockkeeper drift reconcile env --pr 1 --installation lockkeeper`"
        - "the live value of values.HIDDEN of Vercel variable HIDDEN (preview, branch feat) is hidden"
        - '!"green" →'
        - "!not-for-the-page"
      writes: 0
  - push: true
    expect:
      status: failed
      lines: { env: { code: DRIFT_CHANGED, says: ["2 resources were changed outside", "!values.MODE"] } }
  - command: absorb env
    expect:
      exit: 1
      code: CANNOT_ABSORB
      says: ["would discard that unapplied change", "lockkeeper drift reconcile env", "!not-for-the-page"]
      writes: 0
