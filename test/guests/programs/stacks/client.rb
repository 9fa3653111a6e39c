require "net/http"

def save
  file = File.open("/data/a.tmp", "w")
  file.syswrite("one") # write
  file.fsync # sync
  File.rename("/data/a.tmp", "/data/a") # rename
end

sleep 1
Thread.new { save }.join
Net::HTTP.get(URI("http://peer/")) # send
sleep 100 # wait
