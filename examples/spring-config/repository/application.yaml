shop:
  currency: EUR
  greeting: Hello
