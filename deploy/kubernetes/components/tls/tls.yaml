tls:
  certificate: /etc/balsa-tls/certificate.pem
  key: /etc/balsa-tls/key.pem
  authority: /etc/balsa-tls/authority.pem
