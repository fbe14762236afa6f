# No API server listens there.
clusters: [ { name: none, cluster: { server: "https://127.0.0.1:1" } } ]
contexts: [ { name: none, context: { cluster: none, user: none } } ]
users: [ { name: none, user: { token: none } } ]
current-context: none
