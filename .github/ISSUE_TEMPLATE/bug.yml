name: Bug
description: Skarab does something wrong, or differently from Apache Kafka.
labels: [bug]
body:
  - type: markdown
    attributes:
      value: Do not report a vulnerability here. SECURITY.md tells where to send it.
  - type: textarea
    id: steps
    attributes:
      label: What did you do?
      description: Give the commands or the shortest program, and the settings that are not default. Remove passwords.
    validations:
      required: true
  - type: textarea
    id: outcome
    attributes:
      label: What happened, and what did you expect?
      description: Include the log lines. If you have tried Apache Kafka, say what it does.
    validations:
      required: true
  - type: input
    id: versions
    attributes:
      label: Versions
      description: Give those of Skarab (`skarab --version`), Node.js, the operating system and the client library.
    validations:
      required: true
