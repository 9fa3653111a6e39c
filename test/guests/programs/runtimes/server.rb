require "socket"
server = TCPServer.new(80)
loop do
  Thread.new(server.accept) do |client|
    nil until client.gets.to_s.strip.empty?
    sleep 0.1
    client.write("HTTP/1.0 200 OK\r\n\r\n#{Time.now.year} #{rand}#{'a'.hash}")
    client.close
  end
end
