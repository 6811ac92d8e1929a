using Xunit;
using Xunit.Abstractions;

namespace Akka.Consensus.MultiNode.Tests.Sample;

/// <summary>The sample's orders on real processes.</summary>
[Collection(Alone.Name)]
public sealed class OrdersSpec(ITestOutputHelper output)
{
    [Fact(DisplayName = "An order should take effect once and get the same answer on each replica, also after a kill")]
    [Trait("Tier", "gate")]
    public async Task An_order_should_be_repeatable()
    {
        await using var replicas = new Replicas(output);
        await replicas.StartAllAsync();
        Assert.Equal((200, """{"inStock":5}"""), await PostAsync(0, "deliveries", "a", new { article = "apple", quantity = 5 }));
        Assert.Equal((200, """{"coins":10}"""), await PostAsync(1, "customers/ada/deposits", "a", new { coins = 10 }));
        var placed = (200, """{"coins":4,"inStock":3}""");

        Assert.All(await Task.WhenAll(Enumerable.Range(0, 3).Select(r => OrderAsync(r, "b", 2))), answer => Assert.Equal(placed, answer));
        var refused = await OrderAsync(0, "c", 2);
        Assert.Equal(409, refused.Status);
        Assert.Contains("\"item\":\"coins\",\"missing\":2", refused.Body, StringComparison.Ordinal);
        Assert.Equal(409, (await OrderAsync(0, "d", 1, "pear")).Status);
        Assert.Equal(400, (await OrderAsync(0, "", 1)).Status);
        Assert.Equal(400, (await OrderAsync(0, "e", -1)).Status);

        var killed = Enumerable.Range(0, 3).First(r => replicas[r].Lines.Any(l => l.Contains("wallet-ada", StringComparison.Ordinal)));
        var survivor = (killed + 1) % Replicas.Count;
        await replicas.KillAsync(killed);

        Assert.Equal(placed, await OrderAsync(survivor, "b", 2));
        Assert.Equal((200, """{"coins":14}"""), await PostAsync(survivor, "customers/ada/deposits", "f", new { coins = 10 }));
        Assert.Equal(refused, await OrderAsync(survivor, "c", 2));
        Assert.Equal(422, (await OrderAsync(survivor, "b", 1)).Status);
        Assert.Equal(422, (await OrderAsync(survivor, "d", 1)).Status);
        Assert.Equal((200, """{"coins":11,"inStock":2}"""), await OrderAsync(survivor, "g", 1));
        Assert.Equal((200, """{"coins":5,"inStock":0}"""), await OrderAsync(survivor, "h", 2));
        await UntilAsync(() => Enumerable.Range(0, Replicas.Count).SelectMany(r => replicas[r].Lines)
            .Any(line => line.Contains("stock has run out of 'apple' in transaction wallet-ada/h", StringComparison.Ordinal)));

        Task<(int Status, string Body)> OrderAsync(int replica, string key, int quantity, string article = "apple") =>
            PostAsync(replica, "customers/ada/orders", key, new { article, quantity });

        async Task<(int Status, string Body)> PostAsync(int replica, string path, string key, object body)
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, replicas.UriOf(replica, path));
            request.Content = JsonContent.Create(body);
            request.Headers.Add("Idempotency-Key", key);
            using var response = await replicas.Http.SendAsync(request);
            return ((int)response.StatusCode, await response.Content.ReadAsStringAsync());
        }
    }
}
