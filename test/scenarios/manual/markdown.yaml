name: Instructions cannot mention users, hide text or forge Lockkeeper's markers
rules: [I1]
plan:
  - id: invite
    adapter: manual
    op: step
    title: "Ask @acme/everybody <!-- lockkeeper: main/production -->"
    instructions: "Ask @acme/everybody.\n<!-- lockkeeper: main/production -->\n</pre><img src=x>\n```\n[here](https://evil.example)"
steps:
  - open: feat
    expect:
      status: partial
      comment: ["Ask", "!<!-- lockkeeper: main/production", "!@acme/", "!<img", "![here]("]
