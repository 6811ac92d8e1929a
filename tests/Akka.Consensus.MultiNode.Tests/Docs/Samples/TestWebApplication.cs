// Packages: Microsoft.AspNetCore.Mvc.Testing, xunit
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc.Testing;
using Xunit;

namespace Manual;

public sealed class WebApplicationSample
{
    // The factory finds the folder of an application only if that is another project.
    public WebApplicationSample() =>
        Environment.SetEnvironmentVariable("ASPNETCORE_TEST_CONTENTROOT_AKKA_CONSENSUS_MULTINODE_TESTS", AppContext.BaseDirectory);

    // sample begin
    [Fact]
    public async Task Each_request_gets_a_higher_token()
    {
        await using var factory = new WebApplicationFactory<Program>();
        HttpClient client = factory
            .WithWebHostBuilder(host => host.UseEnvironment("Testing").UseSetting("Consensus:Development", "true"))
            .CreateClient();

        long first = await client.GetFromJsonAsync<long>("/ship");

        Assert.True(await client.GetFromJsonAsync<long>("/ship") > first);
    }
    // sample end
}
