server.port: 0
synod.development-node: true
synod.election.name: reports
management:
  endpoints.web.exposure.include: health,metrics
  endpoint.health:
    show-details: always
    group.readiness.include: readinessState,synod
    probes.enabled: true
