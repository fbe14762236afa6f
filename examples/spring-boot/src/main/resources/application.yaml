spring:
  application.name: payments # Also the name of the election.
  datasource:
    # Set socketTimeout, in seconds, above your longest statement or migration.
    url: jdbc:postgresql://localhost/payments?targetServerType=primary&socketTimeout=60
    username: payments
  artemis.broker-url: tcp://localhost:61616
  jpa.open-in-view: false
  sql.init.mode: always

# How long a deployment waits for a payment run. The next leader continues a run that takes longer.
primacy.election.timing.drain-limit: 20s

payments.cron: "0 * * * * *"

management.endpoints.web.exposure.include: health, primacy
