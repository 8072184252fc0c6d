name: A secret is masked when a provider error echoes the escaped request
rules: [I1]
secrets: { STRIPE_KEY: 'sk_live_"quoted" & <escaped> 100%' }
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { STRIPE_KEY: { secret: env://STRIPE_KEY } } }
steps:
  - open: feat
    chaos:
      [
        {
          provider: vercel,
          on: POST /v10/projects/*/env,
          fail:
            {
              status: 400,
              message: 'bad value sk_live_"quoted" & <escaped> 100%, also sk_live_%22quoted%22%20%26%20%3Cescaped%3E%20100%25 and sk_live_&quot;quoted&#x22; &amp; &lt;escaped&#62; 100&percnt;',
            },
        },
      ]
    expect: { status: failed, lines: { env: { status: failed, code: PROVIDER_INVALID } } }
